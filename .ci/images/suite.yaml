# yaml-language-server: $schema=../../docs/suite.schema.json
# Servers that people run, from images and on simulated hosts: each run is repeated, and has to be the same.
# What keeps nothing on disk is not killed, and RabbitMQ takes too long to start again.
name: images
parallel: 2
seed: 1
defaults: {on: sim, twice: true, time: 5s, quiet-time: 1s, fault-time: 500ms, recovery: 60s}
tests:
  - {target: postgres.yaml, faults: [power], time: 12s, quiet-time: 6s, rate: 40}
  - matrix:
      target: [mariadb.yaml, zookeeper.yaml, musl.yaml]
      faults: [[power, partition]]
      time: [9s]
      quiet-time: [2500ms]
      rate: [50]
  - matrix:
      target: [rabbitmq.yaml, memcached.yaml, nginx.yaml, haproxy.yaml, tokio.yaml]
      faults: [[pause, partition]]
