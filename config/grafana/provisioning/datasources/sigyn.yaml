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
      httpHeaderName1: Authorization
      derivedFields:
        # A click on a trace id finds every line that carries it.
        - name: trace_id
          matcherType: label
          matcherRegex: trace_id
          datasourceUid: sigyn
          url: '{service_name=~".+"} | trace_id="$${__value.raw}"'
          urlDisplayLabel: lines of this trace
    secureJsonData:
      # Set this variable too, unless the server is open: logq tokens add grafana --role viewer
      httpHeaderValue1: Bearer $GF_SIGYN_TOKEN
    # With tenants: jsonData: {httpHeaderName2: X-Scope-OrgID}, secureJsonData: {httpHeaderValue2: team-a}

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
