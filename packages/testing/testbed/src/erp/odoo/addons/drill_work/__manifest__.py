{"name": "Work after the draw", "author": "Tranca", "license": "Other OSI approved licence", "depends": ["sale"]}  # noqa: B018
