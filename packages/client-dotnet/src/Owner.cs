using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>Everything that one user or one thread holds.</summary>
    public sealed class Owner
    {
        /// <summary>After this time any client may settle a number. A longer transaction is safe: the database makes the others wait.</summary>
        private const int DrawTtlMs = 10000;

        private readonly Caller caller;
        private readonly string name;

        internal Owner(Caller caller, string name)
        {
            this.caller = caller;
            this.name = name;
        }

        /// <summary>One lock or several, all or none; waits until they are free.</summary>
        public Task<Held> LockAsync(params string[] names)
        {
            return LockAsync(Timeout.InfiniteTimeSpan, names);
        }

        /// <summary>
        /// Refused with <c>timeout</c> when the wait is over, and at once with <c>held</c> if it is <see cref="TimeSpan.Zero"/>.
        /// </summary>
        public Task<Held> LockAsync(TimeSpan wait, params string[] names)
        {
            return LockAsync("exclusive", wait, names);
        }

        /// <summary>Others may share it at the same time; nobody has it exclusively.</summary>
        public Task<Held> LockSharedAsync(TimeSpan wait, params string[] names)
        {
            return LockAsync("shared", wait, names);
        }

        /// <summary>
        /// The name of a lock of one company and branch, as LockByName makes it:
        /// <c>LockAsync(Owner.Scoped("SA1", "01", "0101"))</c>. An empty branch: a lock of the whole company.
        /// </summary>
        public static string Scoped(string name, string company, string branch = "")
        {
            return name + "@" + company.Trim(' ') + "/" + branch.Trim(' ');
        }

        private async Task<Held> LockAsync(string mode, TimeSpan wait, string[] names)
        {
            var locks = names.Select(one => new { name = one, mode });
            var result = await RequestAsync("lock.acquire", new { locks, waitMs = Ms(wait) }).ConfigureAwait(false);
            var token = (long)result["token"];
            return new Held(result, () => RequestAsync("lock.release", new { names, token }));
        }

        /// <summary>Permits of a semaphore, all or none. <paramref name="total"/> makes the semaphore if there is none.</summary>
        public async Task<Held> PermitsAsync(string semaphore, int permits, int total, TimeSpan wait)
        {
            var asked = new { name = semaphore, permits, total, waitMs = Ms(wait) };
            var result = await RequestAsync("semaphore.acquire", asked).ConfigureAwait(false);
            return new Held(result, () => RequestAsync("semaphore.release", new { name = semaphore, permits }));
        }

        /// <summary>MayIUseCode. Refused with <c>codeHeld</c> if somebody else uses it.</summary>
        public Task ReserveCodeAsync(string code)
        {
            return RequestAsync("code.reserve", new { code });
        }

        /// <summary>Leave1Code.</summary>
        public Task ReleaseCodeAsync(string code)
        {
            return RequestAsync("code.release", new { code });
        }

        /// <summary>FreeUsedCode.</summary>
        public Task ReleaseCodesAsync()
        {
            return RequestAsync("code.releaseAll", new { });
        }

        /// <summary>A unit of a license. <paramref name="fields"/>: those of the API, such as <c>product</c> and <c>user</c>.</summary>
        public async Task<Held> LicenseAsync(object fields)
        {
            var result = await RequestAsync("license.checkout", fields).ConfigureAwait(false);
            var grant = (long)result["grant"];
            return new Held(result, () => RequestAsync("license.checkin", new { grant }));
        }

        /// <summary>
        /// A number of a gapless sequence, without a database. The first one who asks defines its width. For a number in a table,
        /// <see cref="Numbers"/> is the safe way.
        /// </summary>
        public async Task<ReservedNumber> ReserveAsync(string sequence, int width, string company = "", string branch = "")
        {
            var result = await NumberAsync("reserve", "gapless", sequence, width, company, branch).ConfigureAwait(false);
            return new ReservedNumber(caller, name, result);
        }

        /// <summary>The next number of a fast sequence, with its prefix, for good. Numbers that are not used are lost.</summary>
        public async Task<string> NextAsync(string sequence, int width, string company = "", string branch = "")
        {
            var result = await NumberAsync("next", "fast", sequence, width, company, branch).ConfigureAwait(false);
            return (string)result["prefix"] + (string)result["first"];
        }

        /// <summary>A number that goes into doubt, and does not return by itself, if this program is lost.</summary>
        internal async Task<DrawnNumber> ReserveForAsync(
            Settler settler, long database, string sequence, int width, string company, string branch)
        {
            var asked = new { company, branch, spec = new { kind = "gapless", width }, ttlMs = DrawTtlMs, database };
            var result = await caller.CommandAsync(PathOf(sequence, "reserve"), name, asked).ConfigureAwait(false);
            if (result["row"] != null) return new DrawnNumber(settler, new BoundReservation(caller, name, result), result);
            await new ReservedNumber(caller, name, result).RollbackAsync().ConfigureAwait(false);
            throw new TrancaException("levelTooLow", "Numbers in a transaction need a newer cluster: upgrade its members.");
        }

        private static string PathOf(string sequence, string verb)
        {
            return "/v1/sequences/" + Uri.EscapeDataString(sequence) + "/" + verb;
        }

        private Task<JObject> NumberAsync(
            string verb, string kind, string sequence, int width, string company, string branch)
        {
            return caller.CommandAsync(PathOf(sequence, verb), name, new { company, branch, spec = new { kind, width } });
        }

        /// <summary>
        /// The next number of a chained sequence, where each document has the hash of the one before. Others wait in a queue,
        /// also programs in other languages, until <paramref name="document"/> has made the document and given its hash. After
        /// an error the number goes to the next one, unless the document was sent
        /// (<see cref="ReservedNumber.DepartAsync"/>): then somebody has to settle it first.
        /// </summary>
        public async Task<ReservedNumber> ChainAsync(
            string sequence, int width, Func<ReservedNumber, Task<string>> document, string company = "", string branch = "")
        {
            using (await LockAsync(Scoped("sequence " + sequence, company, branch)).ConfigureAwait(false))
            {
                var number = await ReserveAsync(sequence, width, company, branch).ConfigureAwait(false);
                string hash;
                try
                {
                    hash = await document(number).ConfigureAwait(false);
                }
                catch
                {
                    try
                    {
                        await number.RollbackAsync().ConfigureAwait(false);
                    }
                    catch (TrancaException)
                    {
                        // It is in doubt. The caller must see the error of the document.
                    }
                    throw;
                }
                await number.LinkAsync(hash).ConfigureAwait(false);
                return number;
            }
        }

        /// <summary>A number that was reserved before, perhaps by a program that is gone.</summary>
        /// <param name="reservation">What <see cref="ReservedNumber.Reservation"/> was.</param>
        public ReservedNumber Reservation(string reservation)
        {
            return new ReservedNumber(caller, name, new JObject { ["reservation"] = reservation });
        }

        /// <summary>Gives back everything that this owner holds, and ends what it waits for.</summary>
        public Task ReleaseAllAsync()
        {
            return RequestAsync("owner.release", new { });
        }

        /// <summary>Any other command of docs/protocol.md, with its fields as they are called there.</summary>
        public Task<JObject> RequestAsync(string operation, object fields)
        {
            return caller.CommandAsync("/v1/ops/" + operation, name, fields);
        }

        private static long Ms(TimeSpan wait)
        {
            return (long)wait.TotalMilliseconds;
        }
    }
}
