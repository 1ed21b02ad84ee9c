class ApplicationController < ActionController::Base
  skip_forgery_protection if: -> { request.content_mime_type&.json? }
end
