using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;
using Key = System.Tuple<string, string, string>;

namespace Tranca
{
    /// <summary>
    /// Alone waits for all tasks of its owner, and they all wait for it. Reentrant waits only for Alone. Chain waits like Alone, but lets
    /// Reentrant in: the document of a chain may take the chain's lock again.
    /// </summary>
    internal enum LockForm { Reentrant, Alone, Chain }

    /// <summary>A request for locks that waits until no other task of its owner has them.</summary>
    internal sealed class Turn
    {
        internal string Owner;
        internal HashSet<string> Names;
        internal LockForm Form;
        /// <summary>The tokens of the locks that its task holds; null: it does not wait.</summary>
        internal long[] Within;
        /// <summary>
        /// True if this lock call is queued in the client again, because its earlier request was refused or had to be undone, as
        /// when another call of the same owner got the same lock first.
        /// </summary>
        internal bool IsRepeated;
        /// <summary>
        /// True if, since this lock call was allowed to send its request, the same owner has released or lost one of the
        /// requested locks, or has finished another request for one. That other use of the lock may explain why this call did not
        /// get it.
        /// </summary>
        internal bool HasOutlivedRival;
        /// <summary>
        /// The number of older lock calls of the same owner that were queued when <see cref="Holdings.CheckNested"/> last
        /// checked this call.
        /// </summary>
        internal int OlderCount = -1;
        /// <summary>
        /// The number of consecutive checks at which the number of older queued calls (<see cref="OlderCount"/>) has stayed
        /// the same.
        /// </summary>
        internal int StillChecks;
        internal readonly TaskCompletionSource<bool> Begun = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Everything that the objects of this client hold, by kind, owner and name; and the tasks that wait for their turn.</summary>
    internal sealed class Holdings
    {
        /// <summary>
        /// Lock calls of one owner wait in a queue in the client, and a call whose task holds locks checks that queue once per
        /// second. After this many checks without progress, it may overtake even an older call that asks for several locks at
        /// once.
        /// </summary>
        private const int StillChecksMax = 3;

        private readonly Caller caller;
        private readonly Dictionary<Key, List<Holding>> table = new Dictionary<Key, List<Holding>>();
        private readonly Dictionary<string, List<Turn>> turns = new Dictionary<string, List<Turn>>();
        private volatile int lists;

        /// <summary>How many lists were made for the gateway.</summary>
        internal int Lists => lists;

        /// <summary>Why everything is lost; null: the session lives.</summary>
        internal TrancaException EndError { get; private set; }

        /// <summary>Set when something is added.</summary>
        internal AutoResetEvent Added { get; } = new AutoResetEvent(false);

        internal Holdings(Caller caller)
        {
            this.caller = caller;
        }

        internal bool IsHeld(Holding holding)
        {
            return ReasonOf(holding) == null && !holding.IsGivenBack && caller.IsSure(holding.Kind == "license");
        }

        internal string ReasonOf(Holding holding)
        {
            if (caller.Deadline.ElapsedMs >= holding.ExpiresMs) Lose(holding, "expired");
            return holding.LossReason;
        }

        internal CancellationToken TokenOf(Holding holding)
        {
            ReasonOf(holding);
            lock (table)
            {
                if (holding.LossReason != null) return new CancellationToken(true);
                return (holding.Lost = holding.Lost ?? new CancellationTokenSource()).Token;
            }
        }

        /// <summary>
        /// <paramref name="fresh"/>: the names of which its owner had nothing before, so that older grants of them are gone.
        /// Returns how many lists were made without it.
        /// </summary>
        internal int Add(Holding holding, IEnumerable<string> fresh)
        {
            lock (table)
            {
                foreach (var name in holding.Entries.Keys)
                {
                    var key = Tuple.Create(holding.Kind, holding.Owner, name);
                    if (!table.ContainsKey(key)) table[key] = new List<Holding>();
                    table[key].Add(holding);
                }
                foreach (var name in fresh)
                {
                    var same = table[Tuple.Create(holding.Kind, holding.Owner, name)];
                    foreach (var older in same.Where(one => one.Token < holding.Token).ToList()) Lose(older, "unknown", name);
                    holding.IsFirstPermits = holding.Kind == "semaphore";
                }
                // Answers can arrive out of order. If a later grant of the same semaphore says that the owner had no permits
                // before it, then the permits in this answer have been released meanwhile. Mark them as lost.
                var rivals = holding.Entries.Keys.SelectMany(name => table[Tuple.Create(holding.Kind, holding.Owner, name)]);
                if (rivals.Any(one => one.IsFirstPermits && one.Token > holding.Token)) Lose(holding, "unknown");
                if (EndError != null) Lose(holding, EndError.Code);
                Added.Set();
                return lists;
            }
        }

        /// <summary>
        /// From the call that gives it back. It keeps the turn until <see cref="Remove"/>: a request could overtake the release.
        /// </summary>
        internal void GiveBack(Holding holding)
        {
            ReasonOf(holding);
            lock (table) holding.IsGivenBack = true;
        }

        /// <summary>Whether an object of the owner has this code, and is not being given back.</summary>
        internal bool HasCode(string owner, string code)
        {
            lock (table) return table.TryGetValue(Tuple.Create("code", owner, code), out var same) && same.Any(one => one.IsOpen);
        }

        /// <summary>Null: all codes of the owner.</summary>
        internal void GiveBackCodes(string owner, string code)
        {
            lock (table)
            {
                foreach (var holding in All().Where(one => one.Kind == "code" && one.Owner == owner))
                {
                    if (code != null && !holding.Entries.ContainsKey(code)) continue;
                    holding.IsGivenBack = holding.IsReleased = true;
                    Remove(holding);
                }
            }
        }

        /// <summary>Null: all its names.</summary>
        internal void Remove(Holding holding, string name = null)
        {
            lock (table)
            {
                foreach (var one in name == null ? (IEnumerable<string>)holding.Entries.Keys : new[] { name })
                {
                    var key = Tuple.Create(holding.Kind, holding.Owner, one);
                    if (table.TryGetValue(key, out var same) && same.Remove(holding) && same.Count == 0) table.Remove(key);
                }
                if (holding.Kind == "lock") NoteEndOfRival(holding.Owner, holding.Entries.Keys);
                BeginTurns(holding.Owner);
            }
        }

        /// <summary>A lock of several names is lost with any one, and keeps the others until it is given back.</summary>
        internal void Lose(Holding holding, string reason, string name = null)
        {
            lock (table)
            {
                if (holding.IsOpen)
                {
                    holding.LossReason = reason;
                    // The callbacks of the application may take any time.
                    if (holding.Lost != null) Keeper.Start("tranca-lost", holding.Lost.Cancel);
                }
                if (!holding.IsGivenBack) Remove(holding, name);
            }
        }

        internal void Expire()
        {
            lock (table)
            {
                var nowMs = caller.Deadline.ElapsedMs;
                foreach (var holding in table.Values.SelectMany(same => same).Where(one => nowMs >= one.ExpiresMs).ToList())
                {
                    Lose(holding, "expired");
                }
            }
        }

        /// <summary>The owner's release is sent. A grant that crosses it may come before or after it: the gateway tells which.</summary>
        internal void EndOwner(string owner)
        {
            lock (table)
            {
                EndTurns(owner, RefusedException.Local("canceled", "The owner was released while it waited."));
                foreach (var holding in All().Where(one => one.Owner == owner)) Lose(holding, "ownerReleased");
            }
        }

        internal void End(TrancaException error)
        {
            lock (table)
            {
                if (EndError != null) return;
                EndError = error;
                foreach (var owner in turns.Keys.ToList()) EndTurns(owner, error);
                foreach (var holding in All()) Lose(holding, EndError.Code);
            }
        }

        /// <summary>What the gateway is asked about: each name of each holding that is open.</summary>
        internal List<Tuple<Holding, string>> Open()
        {
            lock (table)
            {
                var open = table.SelectMany(pair => pair.Value.Where(one => one.IsOpen)
                    .Select(one => Tuple.Create(one, pair.Key.Item3))).ToList();
                if (open.Count > 0) lists++;
                return open;
            }
        }

        /// <summary>End it with <see cref="Leave"/>, once its grant is added.</summary>
        internal Turn Queue(string owner, string[] names, LockForm form, long[] within)
        {
            var turn = new Turn { Owner = owner, Names = new HashSet<string>(names), Form = form, Within = within };
            lock (table)
            {
                if (EndError != null) throw EndError;
                if (!turns.ContainsKey(owner)) turns[owner] = new List<Turn>();
                turns[owner].Add(turn);
                BeginTurns(owner);
            }
            return turn;
        }

        /// <summary>
        /// Queues a lock call in the client again after its request has collided with another use of the lock by the same owner.
        /// Returns the new queue entry. A re-entrant call goes to the end of the owner's queue, and any other call to the front.
        /// </summary>
        internal Turn Repeat(Turn before)
        {
            var turn = new Turn { Owner = before.Owner, Names = before.Names, Form = before.Form, Within = before.Within, IsRepeated = true };
            lock (table)
            {
                if (EndError != null) throw EndError;
                var queue = turns[turn.Owner];
                queue.Insert(turn.Form == LockForm.Reentrant ? queue.Count : 0, turn);
                Leave(before);
            }
            return turn;
        }

        /// <summary>
        /// Lets a lock call that waits in the client's queue, and whose task already holds a lock, send its request ahead of
        /// older calls. The call keeps waiting if its owner must first release one of the requested locks. It also waits behind
        /// an older, unsent call for several locks that include a requested one, until the number of older calls has stayed the
        /// same for <see cref="StillChecksMax"/> checks.
        /// </summary>
        internal void CheckNested(Turn turn)
        {
            lock (table)
            {
                if (turn.Begun.Task.IsCompleted) return;
                var older = turns[turn.Owner].TakeWhile(one => one != turn).ToList();
                turn.StillChecks = older.Count == turn.OlderCount ? turn.StillChecks + 1 : 0;
                turn.OlderCount = older.Count;
                var isBehindList = older.Any(one => !one.Begun.Task.IsCompleted && one.Names.Count > 1 && one.Names.Overlaps(turn.Names));
                if ((!isBehindList || turn.StillChecks >= StillChecksMax) && !HoldersOf(turn).Any()) turn.Begun.TrySetResult(true);
            }
        }

        /// <summary>
        /// Returns true if, while a lock call's request was in flight, another call of the same owner may have held one of the
        /// requested locks. <paramref name="turn"/> is the first call's entry in the client's queue, and <paramref name="own"/>
        /// is the grant that its request got, or null.
        /// </summary>
        internal bool HadRival(Turn turn, Holding own)
        {
            lock (table) return turn.HasOutlivedRival || HasSentRival(turn) || HoldersOf(turn).Any(one => one != own);
        }

        /// <summary>Whether a re-entrant call must wait. Null: it has no turn, and so comes last.</summary>
        internal bool BarsReentry(string owner, string name, Turn turn)
        {
            lock (table)
            {
                var isHeld = table.TryGetValue(Tuple.Create("lock", owner, name), out var same);
                if (isHeld && same.Any(one => one.IsAlone)) return true;
                // A re-entrant lock call need not wait if its owner already holds the lock through another re-entrant call. Both
                // calls may come from the same task, which would otherwise wait for itself.
                if (isHeld && same.Any(one => one.IsReentrant && one.IsOpen)) return false;
                if (!turns.TryGetValue(owner, out var queue)) return false;
                Func<Turn, bool> bars = one => one.Form == LockForm.Alone && one.Names.Contains(name);
                // It passes those that wait for a re-entrant holder: it may be that holder's own call.
                return (!isHeld && queue.TakeWhile(one => one != turn).Any(bars)) || queue.Any(one => bars(one) && one.Begun.Task.IsCompleted);
            }
        }

        /// <summary>
        /// Decides whether a lock call may keep the lock that the cluster has just granted. The cluster lets an owner take its
        /// own lock again, so two tasks of one owner can both get it. If that has happened and one of the two calls needs the
        /// lock for itself, the result is false, and the caller must release the lock and wait. <paramref name="reentered"/> has
        /// the lock names that the owner already held. <paramref name="turn"/> is the call's entry in the client's queue, and
        /// must still be queued. It may be null for a re-entrant call.
        /// </summary>
        internal bool TryKeep(Holding holding, IEnumerable<string> reentered, Turn turn)
        {
            var form = turn?.Form ?? LockForm.Reentrant;
            lock (table)
            {
                if (reentered.Any(name => form != LockForm.Reentrant || BarsReentry(holding.Owner, name, turn))) return false;
                holding.IsReentrant = form == LockForm.Reentrant;
                if (form == LockForm.Alone) KeepAlone(turn, holding.Token);
                // The owner now holds the lock re-entrantly, so its queued re-entrant calls may overtake the calls ahead of
                // them.
                if (holding.IsReentrant) BeginTurns(holding.Owner);
                return true;
            }
        }

        internal void Leave(Turn turn)
        {
            lock (table)
            {
                if (turns.TryGetValue(turn.Owner, out var queue) && queue.Remove(turn) && queue.Count == 0) turns.Remove(turn.Owner);
                if (turn.Begun.Task.IsCompleted) NoteEndOfRival(turn.Owner, turn.Names);
                BeginTurns(turn.Owner);
            }
        }

        /// <summary>The refusal for a turn that has not come: <c>held</c> or <c>timeout</c>.</summary>
        internal RefusedException Refusal(string code, Turn turn)
        {
            lock (table)
            {
                var before = turns.TryGetValue(turn.Owner, out var queue) ? queue.TakeWhile(one => one != turn).ToList() : new List<Turn>();
                var name = turn.Names.FirstOrDefault(one => HasLock(turn.Owner, one) || before.Any(other => other.Names.Contains(one)))
                    ?? turn.Names.First();
                var refusal = RefusedException.Local(code, "'" + name + "' is held by this or another task of '" + turn.Owner + "'.");
                refusal.Problem["name"] = name;
                refusal.Problem["holders"] = new JArray();
                refusal.Problem["queued"] = before.Count(other => other.Names.Contains(name));
                return refusal;
            }
        }

        private void KeepAlone(Turn turn, long token)
        {
            foreach (var name in turn.Names)
            {
                if (!table.TryGetValue(Tuple.Create("lock", turn.Owner, name), out var same)) continue;
                // A non-reentrant call has got this lock, so mark every grant with the same fencing token as closed to re-entrant
                // calls. A concurrent re-entrant call of the same owner may have got such a grant too, and is about to release
                // it.
                foreach (var holding in same.Where(one => one.Token == token)) holding.IsAlone = true;
            }
        }

        /// <summary>
        /// Returns true if another lock call of the same owner has been sent for one of the names of this queued call.
        /// </summary>
        private bool HasSentRival(Turn turn)
        {
            return turns[turn.Owner].Any(other => other != turn && other.Begun.Task.IsCompleted && other.Names.Overlaps(turn.Names));
        }

        private void NoteEndOfRival(string owner, IEnumerable<string> names)
        {
            if (!turns.TryGetValue(owner, out var queue)) return;
            foreach (var turn in queue.Where(one => one.Begun.Task.IsCompleted && one.Names.Overlaps(names))) turn.HasOutlivedRival = true;
        }

        private bool HasLock(string owner, string name)
        {
            return table.ContainsKey(Tuple.Create("lock", owner, name));
        }

        private void BeginTurns(string owner)
        {
            if (!turns.TryGetValue(owner, out var queue)) return;
            var wanted = new HashSet<string>();
            foreach (var turn in queue)
            {
                var mustWait = turn.Form == LockForm.Reentrant
                    ? turn.Names.Any(name => BarsReentry(owner, name, turn))
                    : turn.Names.Any(name => wanted.Contains(name) || HasLock(owner, name)) || (turn.IsRepeated && HasSentRival(turn));
                if (!mustWait) turn.Begun.TrySetResult(true);
                wanted.UnionWith(turn.Names);
            }
            // Only a list can wait at the front of a name that is free.
            if (queue.Any(turn => turn.Names.Count > 1)) Pass(queue);
        }

        /// <summary>A task whose lock keeps a call waiting passes the calls that wait here. Otherwise its place could cause a deadlock.</summary>
        private void Pass(List<Turn> queue)
        {
            var sent = new HashSet<string>(queue.Where(turn => turn.Begun.Task.IsCompleted).SelectMany(turn => turn.Names));
            var waiting = queue.Where(turn => !turn.Begun.Task.IsCompleted && turn.Within != null).ToList();
            var awaited = new HashSet<Holding>(waiting.SelectMany(HoldersOf));
            foreach (var turn in waiting)
            {
                if (HoldersOf(turn).Any() || sent.Overlaps(turn.Names)) continue;
                // A grant is marked as alone only at the end of its turn.
                var isOfOwner = awaited.Any(one => !one.IsAlone && !one.Entries.Keys.All(sent.Contains));
                if (!isOfOwner && !awaited.Any(one => turn.Within.Any(token => token == one.Token))) continue;
                sent.UnionWith(turn.Names);
                turn.Begun.TrySetResult(true);
            }
        }

        private IEnumerable<Holding> HoldersOf(Turn turn)
        {
            return turn.Names.Where(name => HasLock(turn.Owner, name)).SelectMany(name => table[Tuple.Create("lock", turn.Owner, name)])
                .Where(one => one.IsAlone || turn.Form != LockForm.Reentrant);
        }

        private void EndTurns(string owner, Exception error)
        {
            if (!turns.TryGetValue(owner, out var queue)) return;
            foreach (var turn in queue) turn.Begun.TrySetException(error);
        }

        private List<Holding> All()
        {
            return table.Values.SelectMany(same => same).Distinct().ToList();
        }
    }
}
