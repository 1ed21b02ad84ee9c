apiVersion: v2
name: sigyn
description: Sigyn, a Loki-compatible log store, with the agent logship on every node
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.27.0-0"
keywords: [logs, loki, logql]
