apiVersion: v2
name: chatterbox
description: Team chat that loses, doubles or reorders no message while machines die.
type: application
version: 0.1.0
appVersion: 0.1.0
# The first version with a preStop hook that sleeps, and with admission policies.
kubeVersion: ">=1.30.0-0"
keywords: [chat, paxos, consensus]
annotations:
  artifacthub.io/license: Apache-2.0
