from . import base_module_uninstall, ir_config_parameter, ir_sequence, ir_sequence_date_range, res_config_settings

__all__ = ["base_module_uninstall", "ir_config_parameter", "ir_sequence", "ir_sequence_date_range", "res_config_settings"]
