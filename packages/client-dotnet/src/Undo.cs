using System.Linq;
using System.Net.Http;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>Builds the requests that release what an operation has granted.</summary>
    internal static class Undo
    {
        private static readonly string[] Returns =
        {
            "code.release", "code.releaseAll", "license.checkin", "license.returnBorrowed", "lock.release", "owner.release",
            "semaphore.release", "sequence.confirm", "sequence.link", "sequence.rollback", "sequence.settle",
        };

        /// <summary>
        /// Returns true for an operation that releases or settles something that the session holds. Such a request must be
        /// sent even in an outage.
        /// </summary>
        internal static bool GivesBack(string operation)
        {
            return System.Array.IndexOf(Returns, operation) >= 0;
        }

        internal static bool Exists(string operation)
        {
            // A reserved code cannot be undone, because its release would also end an earlier reservation of the same owner.
            return operation == "sequence.reserve" || (ReleaseOf(operation) != null && operation != "code.reserve");
        }

        internal static Request Of(string operation, string owner, JObject asked, JObject result)
        {
            if (operation != "sequence.reserve") return Request.Operation(ReleaseOf(operation), owner, FieldsOf(operation, asked, result));
            var path = "/v1/reservations/" + (string)result["reservation"] + "/rollback";
            return Request.Command(path, owner, new { database = (long?)asked["database"] }, HttpMethod.Put);
        }

        /// <summary>Returns the fields with which a release names a granted lock, permits, code or license.</summary>
        internal static JObject FieldsOf(string operation, JObject asked, JObject result)
        {
            switch (operation)
            {
                case "lock.acquire":
                    var fields = Json.From(new { names = asked["locks"].Select(one => (string)one["name"]), token = (long)result["token"] });
                    var modes = asked["locks"].Select(one => (string)one["mode"] ?? "exclusive").Distinct().ToList();
                    if (modes.Count == 1) fields["mode"] = modes[0];
                    return fields;
                case "code.reserve":
                    return Json.From(new { code = (string)asked["code"] });
                case "semaphore.acquire":
                    return Json.From(new { name = (string)asked["name"], permits = (int?)asked["permits"] ?? 1 });
                default:
                    return Json.From(new { grant = (long)result["grant"] });
            }
        }

        internal static string ReleaseOf(string operation)
        {
            switch (operation)
            {
                case "lock.acquire": return "lock.release";
                case "semaphore.acquire": return "semaphore.release";
                case "code.reserve": return "code.release";
                case "license.checkout": return "license.checkin";
                default: return null;
            }
        }
    }
}
