# How the dashboards' test ships the samples of applications: the URL of the target is given by the test.
targets:
  - url: ${SIGYN_URL}
sources:
  - name: logfmt
    type: file
    paths: [logfmt.log]
    labels: {service_name: api}
    stages:
      - logfmt: {mapping: {ts: }}
      - timestamp: {source: ts, format: RFC3339Nano}
  - name: python
    type: file
    paths: [python_traceback.log]
    labels: {service_name: shop}
    multiline: {firstline: '^\d{4}-'}
    stages:
      - regex: {expression: '^(?P<time>\S+ \S+) '}
      - timestamp: {source: time, format: '2006-01-02 15:04:05,000'}
