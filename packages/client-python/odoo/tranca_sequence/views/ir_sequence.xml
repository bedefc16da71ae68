<?xml version="1.0" encoding="utf-8"?>
<odoo>
  <record id="sequence_form" model="ir.ui.view">
    <field name="model">ir.sequence</field>
    <field name="inherit_id" ref="base.sequence_view"/>
    <field name="arch" type="xml">
      <field name="implementation" position="after">
        <field name="tranca_enabled"/>
        <field name="tranca_counter" invisible="not tranca_counter or use_date_range"/>
      </field>
      <notebook position="before">
        <div class="alert alert-info" role="status" invisible="not tranca_report">
          <field name="tranca_report" class="mb-0"/>
        </div>
      </notebook>
    </field>
  </record>

  <record id="sequence_list" model="ir.ui.view">
    <field name="model">ir.sequence</field>
    <field name="inherit_id" ref="base.sequence_view_tree"/>
    <field name="arch" type="xml">
      <field name="implementation" position="after">
        <field name="tranca_enabled" string="Tranca" widget="boolean_toggle"/>
        <field name="tranca_warning" class="text-warning" width="260px"/>
      </field>
    </field>
  </record>

  <record id="sequence_search" model="ir.ui.view">
    <field name="model">ir.sequence</field>
    <field name="inherit_id" ref="base.view_sequence_search"/>
    <field name="arch" type="xml">
      <filter name="inactive" position="before">
        <filter name="tranca" string="Numbered by Tranca" domain="[('tranca_enabled', '=', True)]"/>
        <filter name="not_tranca" string="Numbered by Odoo" domain="[('tranca_enabled', '=', False)]"/>
        <separator/>
      </filter>
    </field>
  </record>
</odoo>
