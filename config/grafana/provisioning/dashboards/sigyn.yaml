# Copy this file to /etc/grafana/provisioning/dashboards, and the files of dashboards/ to `path`.
apiVersion: 1
providers:
  - name: sigyn
    folder: Sigyn
    type: file
    allowUiUpdates: true
    options:
      path: /var/lib/grafana/dashboards/sigyn
