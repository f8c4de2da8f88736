package settings

func kafkaRows() []Setting {
	return []Setting{
		row("COUNTER_KAFKA_TLS", "off", kafkaClients, "whether connections to the brokers use TLS, and check certificates",
			boolean(func(s *Settings) *bool { return &s.KafkaTLS })),
		row("COUNTER_KAFKA_TLS_CA", "", kafkaClients, "the authorities that sign the brokers' certificates; by default, those that the system trusts",
			pemSource(func(s *Settings) *string { return &s.KafkaTLSCA })),
		row("COUNTER_KAFKA_TLS_CERT", "", kafkaClients, "the client certificate, followed by any intermediates. Each new connection reads it and its key again. In a Lambda, both may be ARNs in Secrets Manager",
			pemSource(func(s *Settings) *string { return &s.KafkaTLSCert })),
		row("COUNTER_KAFKA_TLS_KEY", "", kafkaClients, "the private key of COUNTER_KAFKA_TLS_CERT, without a password; it is never logged",
			pemSource(func(s *Settings) *string { return &s.KafkaTLSKey })).
			hidden(),
		row("COUNTER_KAFKA_SASL", "none", kafkaClients, "how to authenticate to the brokers; use plain only with TLS; aws-msk-iam uses the process's AWS role, and needs TLS",
			oneOf(func(s *Settings, v string) { s.KafkaSASL = v }, "none", "plain", "scram-sha-256", "scram-sha-512",
				"aws-msk-iam")),
		row("COUNTER_KAFKA_USER", "", kafkaClients, "the user name for COUNTER_KAFKA_SASL",
			text(func(s *Settings) *string { return &s.KafkaUser }, 255)),
		row("COUNTER_KAFKA_PASSWORD", "", kafkaClients, "the password for COUNTER_KAFKA_SASL; it is never logged",
			text(func(s *Settings) *string { return &s.KafkaPassword }, 1024)).
			hidden(),
		row("COUNTER_KAFKA_SECRET", "", api, "a secret in AWS Secrets Manager with the fields username and password, which a Lambda uses for each new connection",
			text(func(s *Settings) *string { return &s.KafkaSecret }, 2048)),
		row("COUNTER_KAFKA_RACK", "", "processor, gateway", "the zone of this process, as in broker.rack; it reads from replicas there if the brokers' replica.selector.class allows that",
			text(func(s *Settings) *string { return &s.KafkaRack }, 255)),
	}
}
