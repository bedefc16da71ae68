"""How the fields of the protocol stand on the wire: most as they are, others as a place in a list of words or fields."""


class Plain:
    """A value that is its own form on the wire."""

    def write(self, value):
        return value

    def read(self, value):
        return value


PLAIN = Plain()


class OneOf:
    """A word of a list, which stands as its place."""

    def __init__(self, *words):
        self._words = words

    def write(self, word):
        if word not in self._words:
            raise ValueError(f"{word!r}, expected one of {', '.join(self._words)}")
        return self._words.index(word)

    def read(self, place):
        # A newer node may know more words.
        return self._words[place] if 0 <= place < len(self._words) else place


class ListOf:
    def __init__(self, item):
        self._item = item

    def write(self, values):
        return [self._item.write(value) for value in values]

    def read(self, values):
        return [self._item.read(value) for value in values]


class Row:
    """Fields by position. Those that are absent at the end are left out, in between they are nil."""

    def __init__(self, *fields):
        """`fields`: names, or (name, schema) where a value is not its own form."""
        self.fields = _schemas(fields)

    def write(self, values):
        _must_know(self.fields, values)
        row = [
            value if (value := values.get(name)) is None or schema is PLAIN else _write(name, schema, value)
            for name, schema in self.fields.items()
        ]
        while row and row[-1] is None:
            row.pop()
        return row

    def read(self, row):
        return {
            name: value if schema is PLAIN else schema.read(value)
            for (name, schema), value in zip(self.fields.items(), row)
            if value is not None
        }


class Keyed:
    """Fields by name."""

    def __init__(self, *fields):
        self.fields = _schemas(fields)

    def write(self, values):
        _must_know(self.fields, values)
        written = ((name, _write(name, self.fields[name], value)) for name, value in values.items())
        return {name: value for name, value in written if value is not None}

    def read(self, values):
        return {
            name: self.fields[name].read(value)
            for name, value in values.items()
            if name in self.fields and value is not None
        }


class Choice:
    """One of several rows. Its code stands first, and `op` names it."""

    def __init__(self, variants):
        """`variants`: the code and the row, by name."""
        self._variants = variants

    def write(self, value):
        value = dict(value)
        name = value.pop("op", None)
        if name not in self._variants:
            raise ValueError(f"op: {name!r}, expected one of {', '.join(self._variants)}")
        code, row = self._variants[name]
        return [code, *row.write(value)]

    def read(self, row):
        for name, (code, schema) in self._variants.items():
            if code == row[0]:
                return {"op": name, **schema.read(row[1:])}
        return row


def _schemas(fields):
    return dict((field, PLAIN) if isinstance(field, str) else field for field in fields)


def _write(name, schema, value):
    if value is None:
        return None
    try:
        return schema.write(value)
    except (TypeError, ValueError, AttributeError) as error:
        raise ValueError(f"{name}: {error}") from None


def _must_know(fields, values):
    for name in values:
        if name not in fields:
            raise ValueError(f"{name}: no such field; there are {', '.join(fields) or 'none'}")
