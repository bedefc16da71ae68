-- Without its recorded UUID, the database counts as a copy.
DELETE FROM ir_config_parameter WHERE key IN ('tranca_sequence.database_uuid', 'tranca_sequence.addresses', 'tranca_sequence.namespace');
