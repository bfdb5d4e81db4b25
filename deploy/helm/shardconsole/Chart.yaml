apiVersion: v2
name: shardconsole
description: Forecasts the load of a Valkey or Redis Cluster, and moves slots and adds servers before a peak.
type: application
version: 0.6.0
appVersion: 0.6.0
keywords: [valkey, redis, sharding, autoscaling]
