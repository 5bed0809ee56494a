# Lets users of this machine sign up without a link. Anyone who can reach the port can claim to be such
# a user, so docker/cluster.sh adds this file only if the gateways are published on loopback.

x-gateway: &gateway
  environment:
    CHATTERBOX_GATEWAY_TRIAL: "true"
  labels: [chatterbox.trial]

services:
  gateway-1: *gateway
  gateway-2: *gateway
