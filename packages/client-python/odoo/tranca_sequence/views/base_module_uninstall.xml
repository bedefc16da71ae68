<?xml version="1.0" encoding="utf-8"?>
<odoo>
  <record id="uninstall_form" model="ir.ui.view">
    <field name="model">base.module.uninstall</field>
    <field name="inherit_id" ref="base.view_base_module_uninstall"/>
    <field name="arch" type="xml">
      <field name="impacted_module_ids" position="after">
        <div class="alert alert-info" role="status" invisible="not tranca_is_removed">Odoo will continue each sequence after the largest number from Tranca. Smaller numbers that are free stay unused, and the server log lists them.</div>
      </field>
    </field>
  </record>
</odoo>
