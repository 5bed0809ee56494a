apiVersion: v2
name: chatterbox
description: Highly available team chat that does not lose, duplicate or reorder messages when a machine fails.
type: application
version: 1.1.0
appVersion: 1.1.0
# The first version with a preStop hook that sleeps, and with admission policies.
kubeVersion: ">=1.30.0-0"
keywords: [chat, paxos, consensus]
annotations:
  artifacthub.io/license: Apache-2.0
