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
        /// True if this lock call was sent before, collided with another call of its owner, and is now queued again.
        /// </summary>
        internal bool IsRepeated;
        /// <summary>
        /// True if another lock grant or sent lock call of the same owner, for one of the same names, has ended since this
        /// call was allowed to send its request.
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
        /// The number of checks, one per second, after which the client's local queue of lock calls counts as stuck if it has
        /// not moved. A call whose task holds locks may then overtake an older call for several names.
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
                // Answers can arrive out of order. If a newer grant has already shown that the owner had no other permits of
                // this semaphore, these older permits have been released, and are marked as lost.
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
        /// Puts a lock call that must wait again back into its owner's local queue, and returns the new queue entry. A
        /// re-entrant call goes to the end of the queue, and any other call to the front.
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
        /// Lets a queued lock call whose task already holds a lock send its request ahead of older calls, unless a lock that
        /// its owner holds blocks it. An older, unsent call for several locks, which include one of this call's, is overtaken
        /// only when the queue is stuck: no older call of the owner has ended during <see cref="StillChecksMax"/> checks.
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
        /// Returns true if another lock call of the same owner may have held one of this call's names while this call's
        /// request was in flight. <paramref name="turn"/> is this call's entry in the local queue, and <paramref name="own"/>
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
                // Let the call proceed if its owner holds this lock re-entrantly. The call may come from the task that holds
                // the lock, and would otherwise wait for itself.
                if (isHeld && same.Any(one => one.IsReentrant && one.IsOpen)) return false;
                if (!turns.TryGetValue(owner, out var queue)) return false;
                Func<Turn, bool> bars = one => one.Form == LockForm.Alone && one.Names.Contains(name);
                // It passes those that wait for a re-entrant holder: it may be that holder's own call.
                return (!isHeld && queue.TakeWhile(one => one != turn).Any(bars)) || queue.Any(one => bars(one) && one.Begun.Task.IsCompleted);
            }
        }

        /// <summary>
        /// Accepts a new lock grant. Returns false instead if the grant is shared with another task of the owner that must be
        /// excluded. <paramref name="reentered"/> has the names that the owner already held. <paramref name="turn"/> is the
        /// call's entry in the local queue, and must not have left the queue yet. It may be null for a re-entrant call.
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
                // Mark all grants with this token as non-reentrant. That includes a grant that a concurrent re-entrant call
                // of the owner has got for the same lock, which that call is about to release.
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
