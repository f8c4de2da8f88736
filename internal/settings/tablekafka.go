package settings

func kafkaRows() []Setting {
	return []Setting{
		row("COUNTER_KAFKA_TLS", "off", kafkaClients, "with on, connections to the brokers use TLS, and their certificates are checked",
			boolean(func(s *Settings) *bool { return &s.KafkaTLS })),
		row("COUNTER_KAFKA_TLS_CA", "", kafkaClients, "the certificate authorities that sign the brokers' certificates; without it, the authorities that the system trusts are used",
			pemSource(func(s *Settings) *string { return &s.KafkaTLSCA })),
		row("COUNTER_KAFKA_TLS_CERT", "", kafkaClients, "the client certificate for brokers that demand one, followed by any intermediate authorities. Each new connection reads it and its key again. In a Lambda, both may be the ARN of a secret in AWS Secrets Manager",
			pemSource(func(s *Settings) *string { return &s.KafkaTLSCert })),
		row("COUNTER_KAFKA_TLS_KEY", "", kafkaClients, "the private key of COUNTER_KAFKA_TLS_CERT, without a password; it is never logged",
			pemSource(func(s *Settings) *string { return &s.KafkaTLSKey })).
			hidden(),
		row("COUNTER_KAFKA_SASL", "none", kafkaClients, "how to authenticate to the brokers; plain sends the password itself, so use it with TLS only; aws-msk-iam authenticates with the AWS role of the function, container or machine, and needs TLS",
			oneOf(func(s *Settings, v string) { s.KafkaSASL = v }, "none", "plain", "scram-sha-256", "scram-sha-512",
				"aws-msk-iam")),
		row("COUNTER_KAFKA_USER", "", kafkaClients, "the user name for COUNTER_KAFKA_SASL",
			text(func(s *Settings) *string { return &s.KafkaUser }, 255)),
		row("COUNTER_KAFKA_PASSWORD", "", kafkaClients, "the password for COUNTER_KAFKA_SASL; it is never logged",
			text(func(s *Settings) *string { return &s.KafkaPassword }, 1024)).
			hidden(),
		row("COUNTER_KAFKA_SECRET", "", api, "a secret in AWS Secrets Manager with the fields username and password. A Lambda uses these fields instead of COUNTER_KAFKA_USER and COUNTER_KAFKA_PASSWORD. Each new connection to a broker uses their current values",
			text(func(s *Settings) *string { return &s.KafkaSecret }, 2048)),
		row("COUNTER_KAFKA_RACK", "", "processor, gateway", "the zone of this process, spelled as in the brokers' setting broker.rack; the process reads from replicas in its zone if the brokers have a replica.selector.class that allows this",
			text(func(s *Settings) *string { return &s.KafkaRack }, 255)),
	}
}
