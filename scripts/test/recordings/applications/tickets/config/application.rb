require "rails"
require "active_record/railtie"
require "active_job/railtie"
require "action_controller/railtie"
require "action_view/railtie"
require "net/http"
require "sidekiq"
require "sidekiq/rails"

# Debian's Sidekiq is older than its Redis client, which would warn about every call.
Redis.silence_deprecations = true
Redis.sadd_returns_boolean = false

module Tickets
  class Application < Rails::Application
    config.load_defaults 6.1
    config.root = File.expand_path("..", __dir__)
    config.active_job.queue_adapter = :sidekiq

    # What `rails new` writes to config/environments/production.rb.
    config.cache_classes = true
    config.eager_load = true
    config.consider_all_requests_local = false
    config.log_level = :info
    config.log_tags = [:request_id]
    config.log_formatter = ::Logger::Formatter.new
  end
end
