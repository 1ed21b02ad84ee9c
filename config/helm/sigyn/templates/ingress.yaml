{{- $ingress := .Values.server.ingress | default dict }}
{{- if and .Values.server.enabled $ingress.host }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{- include "sigyn.metadata" (list . "sigyn" ($ingress.annotations | default dict)) | nindent 2 }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecretName }}
  tls: [{hosts: [{{ quote $ingress.host }}], secretName: {{ quote . }}}]
  {{- end }}
  rules:
    - host: {{ quote $ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ include "sigyn.name" . }}, port: {name: http}}
{{- end }}
