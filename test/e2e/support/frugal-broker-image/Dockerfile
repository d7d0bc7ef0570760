# RabbitMQ with a cheaper boot, for tests that start many brokers on two cores. The broker's code is unchanged.
ARG BASE=rabbitmq:4.3.5
FROM ${BASE}
# RabbitMQ binds its first scheduler to the first core, where all booting brokers of an engine would queue.
ENV RABBITMQ_SCHEDULER_BIND_TYPE=u
# Each boot parses the schema of every plugin, enabled or not, and looks for each module in every plugin.
RUN cd /opt/rabbitmq/plugins \
    && rm -rf rabbitmq_auth_backend_* rabbitmq_auth_mechanism_* rabbitmq_peer_discovery_* rabbitmq_aws-* \
        rabbitmq_*mqtt* rabbitmq_*stomp* rabbitmq_trust_store-* rabbitmq_top-* rabbitmq_tracing-* \
        rabbitmq_sharding-* rabbitmq_jms_* rabbitmq_recent_* rabbitmq_amqp1_0-* eetcd-* \
    && sed -i '/^ *%/d' */priv/schema/*.schema
# Each boot starts a second Erlang, whose only purpose is to start epmd.
RUN sed -i '2i case "$*" in *epmd-starter-*) exec epmd -daemon ;; esac' "$(readlink -f "$(command -v erl)")"
