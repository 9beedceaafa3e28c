apiVersion: v2
name: halcyon
description: A distributed SQL and key-value database, strictly serializable, replicated by Raft.
type: application
kubeVersion: ">=1.27.0-0"
version: 0.6.0
appVersion: 0.6.0-SNAPSHOT
keywords: [database, sql, key-value, raft]
