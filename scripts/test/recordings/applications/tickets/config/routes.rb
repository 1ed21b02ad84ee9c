Rails.application.routes.draw do
  resources :events, only: %i[index show] do
    get :seats, on: :member
    get :calendar, on: :member
    resources :reviews, only: :create
  end
  resources :holds, only: :create
  post "checkout", to: "orders#create"
end
