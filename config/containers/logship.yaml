# The agent of compose.yaml: ships what Docker's containers write to stdout and stderr.
state_dir: /var/lib/logship
service_names: programs            # each program is a service
ephemeral: true                    # a new container has a new host name

targets:
  - name: main
    url: http://sigyn:3100
    bearer_token_file: /run/sigyn/logship-token

sources:
  - name: containers
    type: docker
    host: unix:///var/run/docker.sock
    detect: true
    labels: {job: containers}
