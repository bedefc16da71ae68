<?xml version="1.0"?>
<tryton>
    <data grouped="1">
        <record model="ir.message" id="msg_no_number">
            <field name="text">Tranca gave no number for the sequence "%(sequence)s". Nothing was saved.</field>
        </record>
        <record model="ir.message" id="msg_not_counting_up">
            <field name="text">The sequence "%(sequence)s" has the next number %(next)s and the increment %(increment)s. Tranca needs a next number of 0 or more, and an increment of 1 or more.</field>
        </record>
        <record model="ir.message" id="msg_license_refused">
            <field name="text">There is no license for "%(login)s" now (%(cause)s). Give this ticket to your administrator: %(ticket)s</field>
        </record>
        <record model="ir.message" id="msg_license_failed">
            <field name="text">Tranca could not check the license of "%(login)s". Try again, or call your administrator.</field>
        </record>
    </data>
</tryton>
