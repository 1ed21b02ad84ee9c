workers 1
threads 5, 5
bind "tcp://127.0.0.1:3000"
