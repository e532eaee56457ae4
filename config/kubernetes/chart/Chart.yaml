apiVersion: v2
name: corral
description: A service registry and configuration platform on an ensemble that speaks ZooKeeper's protocol.
type: application
version: 0.7.0
appVersion: 0.7.0
# For ordinals that start at 1, as the numbers of members do.
kubeVersion: '>=1.28.0-0'
