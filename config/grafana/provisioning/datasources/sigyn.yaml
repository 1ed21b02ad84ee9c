# Copy or mount this file into /etc/grafana/provisioning/datasources.
apiVersion: 1
datasources:
  - name: Sigyn
    uid: sigyn
    type: loki
    access: proxy
    # Set this variable for Grafana, or write the address here: http://127.0.0.1:3100
    url: $SIGYN_URL
    isDefault: true
    jsonData:
      maxLines: 1000
      timeout: 60
      derivedFields:
        # A click on a trace id finds every line that carries it.
        - name: trace_id
          matcherType: label
          matcherRegex: trace_id
          datasourceUid: sigyn
          url: '{service_name=~".+"} | trace_id="$${__value.raw}"'
          urlDisplayLabel: lines of this trace
    # With authentication on: basicAuth: true, basicAuthUser: grafana, and
    # secureJsonData: {basicAuthPassword: $SIGYN_PASSWORD}
    # With tenants: jsonData: {httpHeaderName1: X-Scope-OrgID}, secureJsonData: {httpHeaderValue1: team-a}

  # For dashboards/sigyn.json: a Prometheus that scrapes http://127.0.0.1:3100/metrics.
  - name: Prometheus
    uid: prometheus
    type: prometheus
    access: proxy
    url: http://127.0.0.1:9090

  # For dashboards/cloudwatch.json: credentials come from the standard AWS chain.
  - name: CloudWatch
    uid: cloudwatch
    type: cloudwatch
    jsonData:
      authType: default
      defaultRegion: eu-central-1
