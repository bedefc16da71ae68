"""The settings, middleware and decorators for Django, on SQLite. Views run on `MemoryConnector` and on the cluster at
TRANCA_ADDRESSES. That cluster has no license key, so seats run only in memory."""

from __future__ import annotations

import os
import secrets
import sys
import tempfile
import unittest
import warnings
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import timedelta
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import django
import tranca
from asgiref.sync import async_to_sync, sync_to_async
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.core.management import call_command
from django.db import connection, transaction
from django.http import Http404, HttpResponse
from django.template import TemplateDoesNotExist
from django.template.response import TemplateResponse
from django.test import AsyncClient, Client, override_settings
from django.urls import path
from django.utils import translation
from django.utils.decorators import method_decorator
from django.views import View
from tranca.django import connector, draw, editing, lease_of, locked, seat_exempt
from tranca.testing import MemoryConnector

folder = tempfile.TemporaryDirectory()
settings.configure(
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": os.path.join(folder.name, "erp.db"), "ATOMIC_REQUESTS": True}},
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes"],
    MIDDLEWARE=[
        "tranca.django.TrancaMiddleware",
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
    ],
    SESSION_ENGINE="django.contrib.sessions.backends.signed_cookies",
    LOGOUT_REDIRECT_URL="/",
    LOGGING={"version": 1, "disable_existing_loggers": False, "loggers": {"django": {"level": "CRITICAL"}}},
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["testserver"],
    SECRET_KEY="test",
)
django.setup()

from django.contrib.auth.models import User  # noqa: E402
from django.contrib.auth.views import LogoutView  # noqa: E402

ADDRESSES = os.environ["TRANCA_ADDRESSES"]
HOUR = timedelta(hours=1)
# For each COMMIT of `store`: whether another thread could have taken the order's lock at that moment.
was_free = []


def is_free(name):
    def take():
        try:
            with connector().lock(name, wait_ms=0, within=None):
                return True
        except tranca.Refused:
            return False

    with ThreadPoolExecutor(1) as thread:
        return thread.submit(take).result()


def store(request, order):
    if "missing" in request.GET:
        raise Http404
    if "template" in request.GET:
        return TemplateResponse(request, "missing.html")
    if request.method == "GET":
        return HttpResponse(getattr(request, "lease_token", ""))
    number = draw(connector(), "invoice")
    connection.cursor().execute("INSERT INTO invoice VALUES (%s)", [number.text])
    transaction.on_commit(lambda: was_free.append(is_free(f"order/{order}")))
    if "fail" in request.GET:
        raise LookupError("no stock")
    return HttpResponse(number.text, status=302 if "redirect" in request.GET else 200)


async def store_async(request, order):
    return await sync_to_async(store)(request, order)


@method_decorator(locked("order/{order}"), name="dispatch")
class Store(View):
    def post(self, request, order):
        return store(request, order)


class StoreAsync(View):
    async def post(self, request, order):
        return await store_async(request, order)


@method_decorator(locked("order/{order}"), name="dispatch")
class EndsEarly(StoreAsync):
    pass


def take_over(request, order):
    lease_of(request, f"order/{order}").take_over(HOUR)
    return HttpResponse()


def in_atomic(_request):
    return HttpResponse(str(connection.in_atomic_block))


def seat_of(request):
    return None if request.user.username == "robot" else {"product": 4000, "company": "02", "duration_ms": HOUR}


urlpatterns = [
    path("", in_atomic),
    path("exempt", seat_exempt(lambda request: in_atomic(request))),
    path("bye", LogoutView.as_view()),
    path("store/<int:order>", locked("order/{order}", wait_ms=timedelta(milliseconds=20))(store)),
    path("async/<int:order>", locked(lambda _request, order: f"order/{order}")(store_async)),
    path("class/<int:order>", Store.as_view()),
    path("async-class/<int:order>", locked("order/{order}")(StoreAsync.as_view())),
    path("early/<int:order>", EndsEarly.as_view()),
    path("two/<int:order>", locked(["customer"])(locked("order/{order}")(store))),
    path("below", locked("a")(transaction.non_atomic_requests(lambda request: in_atomic(request)))),
    path("above", transaction.non_atomic_requests(locked("a")(in_atomic))),
    path("edit/<int:order>", editing("order/{order}")(store)),
    path("take-over/<int:order>", take_over),
]


def setUpModule():
    call_command("migrate", verbosity=0)
    connection.cursor().execute("CREATE TABLE invoice (number TEXT)")


def tearDownModule():
    connection.close()
    folder.cleanup()


class Case(unittest.TestCase):
    def use(self, **setting):
        changed = override_settings(TRANCA={"application": "shop", **setting})
        changed.enable()
        self.addCleanup(changed.disable)

    def browser_of(self, name):
        browser = Client()
        browser.force_login(User.objects.get_or_create(username=name)[0])
        return browser

    def refusal(self, response, *more):
        return (response.status_code, *(response.json().get(name) for name in ("code", *more)))


class Views(Case):
    def setUp(self):
        connection.cursor().execute("DELETE FROM invoice")
        was_free.clear()
        self.maria, self.ana = self.browser_of("maria"), self.browser_of("ana")

    def invoices(self):
        with closing(connection.cursor()) as cursor:
            return [int(number) for (number,) in cursor.execute("SELECT number FROM invoice").fetchall()]

    def test_the_lock_of_each_kind_of_view_outlasts_its_commit_and_its_rollback(self):
        async def post_to_asgi(url):
            return await AsyncClient().post(url)

        calls = [(self.maria.post, kind) for kind in ("store", "async", "class", "two")]
        calls += [(async_to_sync(post_to_asgi), kind) for kind in ("store", "async")]
        for post, kind in calls:
            self.assertRaisesRegex(LookupError, "no stock", post, f"/{kind}/1?fail")
            self.assertEqual(post(f"/{kind}/1").status_code, 200)
        self.assertEqual((sorted(self.invoices()), was_free, is_free("order/1")), ([1, 2, 3, 4, 5, 6], [False] * 6, True))

    def test_a_view_without_a_transaction_stays_so(self):
        self.assertEqual([self.maria.get(url).content for url in ("/", "/below", "/above")], [b"True", b"False", b"False"])

    def test_a_busy_lock_gets_409_and_another_order_does_not(self):
        with ThreadPoolExecutor(1) as thread:
            lock = connector().lock("order/1")
            thread.submit(lock.__enter__).result()
            self.assertEqual(self.refusal(self.maria.post("/store/1"), "user"), (409, "timeout", None))
            self.assertEqual(self.maria.post("/store/2").status_code, 200)
            thread.submit(lock.__exit__, None).result()
        self.assertEqual(self.invoices(), [1])

    def test_only_the_user_who_still_has_the_order_saves(self):
        token = self.maria.get("/edit/1").content.decode()
        self.assertEqual(self.refusal(self.ana.get("/edit/1"), "user", "holders"), (409, "held", "maria", None))
        self.assertEqual(self.refusal(self.ana.post("/edit/1", {"lease_token": token})), (409, "notHolder"))
        self.assertEqual([self.maria.post("/edit/1", form).status_code for form in ({}, {"lease_token": "1,2"})], [400, 400])
        self.assertEqual(self.maria.post("/edit/1", {"lease_token": token}).status_code, 200)
        self.assertEqual(self.maria.put("/edit/1", HTTP_TRANCA_LEASE_TOKEN=token).status_code, 200)
        self.ana.post("/take-over/1")
        self.assertEqual(self.refusal(self.maria.post("/edit/1", {"lease_token": token}), "user"), (409, "notHolder", "ana"))
        self.assertEqual((self.invoices(), Client().get("/edit/2")["Location"]), ([1, 2], "/accounts/login/?next=/edit/2"))

    def test_a_save_that_redirects_frees_the_order_for_all_tabs(self):
        form = {"lease_token": self.maria.get("/edit/1").content.decode()}
        self.assertEqual(self.maria.post("/edit/1?redirect", form).status_code, 302)
        self.assertEqual(self.refusal(self.maria.post("/edit/1?redirect", form)), (409, "notHolder"))
        self.assertEqual((self.invoices(), was_free, is_free("order/1")), ([1], [False], True))

    def test_a_page_that_fails_keeps_only_a_lease_that_the_user_had_before(self):
        self.assertEqual((self.maria.get("/edit/1?missing").status_code, is_free("order/1")), (404, True))
        self.assertRaises(TemplateDoesNotExist, self.maria.get, "/edit/1?template")
        self.assertTrue(is_free("order/1"))
        self.maria.get("/edit/1")
        self.pass_a_moment()
        self.assertEqual((self.maria.get("/edit/1?missing").status_code, is_free("order/1")), (404, False))


class ViewsOnMember(Views):
    def setUp(self):
        self.use(addresses=ADDRESSES, namespace=f"django-{secrets.token_hex(4)}", patience_ms=timedelta(minutes=2))
        self.addCleanup(connector().close)
        super().setUp()

    def pass_a_moment(self):
        with self.assertRaises(tranca.Refused), connector().lock("order/1", wait_ms=50):
            self.fail("the order is free")

    def test_a_license_that_is_refused_gets_403(self):
        self.use(**settings.TRANCA, seat={"product": 4000})
        self.assertEqual(self.refusal(self.maria.get("/")), (403, "notLicensed"))

    def test_a_forked_worker_has_its_own_session(self):
        session = connector().client().session
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)  # Python warns of a fork beside threads.
            child = os.fork()
        if child == 0:
            try:
                os._exit(0 if connector().client().session != session else 1)
            finally:
                os._exit(2)
        self.assertEqual((os.waitpid(child, 0)[1], connector().client().session), (0, session))


class ViewsInMemory(Views):
    def setUp(self):
        self.use(connector=MemoryConnector())
        super().setUp()

    def pass_a_moment(self):
        connector().advance(50)

    def test_a_lock_that_would_end_before_its_async_view_is_refused(self):
        self.assertRaisesRegex(TypeError, "around the result of as_view", self.maria.post, "/early/1")
        self.assertEqual(self.invoices(), [])
        if django.VERSION >= (4, 1):
            self.assertEqual((self.maria.post("/async-class/1").status_code, was_free), (200, [False]))

    def test_a_name_stays_text_in_the_answer_to_a_browser(self):
        self.browser_of("<b>{x}").get("/edit/1")
        with translation.override("pt-br"):
            plain = self.ana.get("/edit/1", HTTP_ACCEPT="text/html")
        self.assertEqual((plain["Content-Type"], plain.content.decode()), ("text/plain; charset=utf-8", "<b>{x} está editando este registro."))
        loaders = [("django.template.loaders.locmem.Loader", {"tranca/refusal.html": "{{ refusal.message }}"})]
        with override_settings(TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates", "OPTIONS": {"loaders": loaders}}]):
            page = self.ana.get("/edit/1", HTTP_ACCEPT="text/html")
        self.assertEqual((page.status_code, page.content), (409, b"&lt;b&gt;{x} is editing this record."))


del Views


class Seats(Case):
    def setUp(self):
        self.use(connector=MemoryConnector(products={4000: 1}), seat={"product": 4000, "group": "sales"})
        self.maria, self.ana = self.browser_of("maria"), self.browser_of("ana")

    def test_a_refused_user_gets_a_ticket_and_can_sign_out(self):
        self.assertEqual([browser.get("/").status_code for browser in (Client(), self.maria, self.maria)], [200] * 3)
        refused = self.ana.get("/")
        self.assertEqual(self.refusal(refused, "holders"), (403, "exhausted", None))
        self.assertIn(refused.json()["ticket"], refused.json()["message"])
        self.assertEqual((self.ana.get("/exempt").status_code, self.ana.post("/bye").status_code), (200, 302))
        self.assertEqual([seat.user for seat in connector().seats()], ["maria"])
        self.maria.post("/bye")
        self.assertEqual(connector().seats(), [])

    def test_a_seat_without_the_middleware_is_refused(self):
        with override_settings(MIDDLEWARE=settings.MIDDLEWARE[1:]):
            self.assertRaisesRegex(ImproperlyConfigured, "TrancaMiddleware", connector)
            self.use(connector=MemoryConnector())
            self.assertEqual(connector().seats(), [])

    def test_a_function_chooses_the_seat(self):
        self.use(connector=connector(), seat=f"{__name__}.seat_of")
        self.assertEqual([browser.get("/").status_code for browser in (self.maria, self.browser_of("robot"))], [200, 200])
        self.assertEqual([(seat.user, seat.company) for seat in connector().seats()], [("maria", "02")])
        self.maria.post("/bye")
        self.assertEqual(connector().seats(), [])

    def test_an_outage_gets_503_and_a_user_can_still_sign_out(self):
        with mock.patch.object(connector(), "_client", side_effect=tranca.Unreachable("no leader at 10.0.0.1")):
            with mock.patch.object(connector(), "_ask_granter", connector()._client), self.assertLogs("tranca"):
                outage = self.maria.get("/")
                self.assertEqual((*self.refusal(outage), outage["Retry-After"]), (503, "unreachable", "5"))
                self.assertNotIn(b"10.0.0.1", outage.content)
                self.assertEqual((self.maria.post("/bye").status_code, self.maria.get("/").status_code), (302, 200))

    def test_a_mistake_of_the_program_is_not_answered(self):
        self.use(connector=connector(), seat={"feature": "fiscal"})
        self.assertRaisesRegex(tranca.TrancaError, "MemoryConnector", self.maria.get, "/")


class Settings(Case):
    def test_a_wrong_setting_is_named(self):
        self.assertRaisesRegex(ImproperlyConfigured, "TRANCA is missing", connector)
        self.use(addresses=ADDRESSES, namespace="django", seats={})
        self.assertRaisesRegex(ImproperlyConfigured, "'seats', expected one of .* seat,", Client().get, "/")
        with override_settings(TRANCA={"connector": MemoryConnector()}):
            maria = self.browser_of("maria")
            self.assertRaisesRegex(ImproperlyConfigured, '"application"', maria.get, "/edit/1")
            self.assertEqual(maria.get("/store/1").status_code, 200)


if __name__ == "__main__":
    unittest.main()
