<?xml version="1.0" encoding="utf-8"?>
<odoo>
  <record id="settings_form" model="ir.ui.view">
    <field name="model">res.config.settings</field>
    <field name="inherit_id" ref="base.res_config_settings_view_form"/>
    <field name="priority">90</field>
    <field name="arch" type="xml">
      <xpath expr="//form" position="inside">
        <app string="Tranca" name="tranca_sequence" logo="/tranca_sequence/static/description/icon.svg">
          <field name="tranca_is_elsewhere" invisible="1"/>
          <div class="alert alert-warning m-3" role="alert" invisible="not tranca_is_elsewhere">
            <p>This database has a new name or server. Tranca gives it no numbers until you say what happened.</p>
            <button name="action_tranca_copied" type="object" class="btn-primary me-2" string="It is a copy"/>
            <button name="action_tranca_moved" type="object" class="btn-secondary" string="It was moved"
                    confirm="This database will take the numbers of production. Continue only if the original is no longer in use."/>
          </div>
          <block title="Tranca">
            <setting help="The members of the cluster, or its virtual address.">
              <field name="tranca_addresses" class="w-100" placeholder="10.0.0.1:5555,10.0.0.2:5555,10.0.0.3:5555"/>
            </setting>
            <setting help="The folder on each Odoo server with ca.crt, the certificate and its key. Leave it empty for a trial without TLS.">
              <field name="tranca_folder" class="w-100" placeholder="/etc/odoo/tranca"/>
            </setting>
            <setting help="Where the cluster keeps new counters of this database.">
              <field name="tranca_namespace"/>
            </setting>
            <setting string="Sequences" help="Tick the sequences in the column “Tranca” of the list.">
              <button name="%(base.ir_sequence_form)d" type="action" class="btn-link" icon="oi-arrow-right" string="Choose sequences"/>
            </setting>
          </block>
        </app>
      </xpath>
    </field>
  </record>
</odoo>
