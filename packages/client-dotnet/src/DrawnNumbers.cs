using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// The document numbers that one call of <c>Numbers.DrawManyAsync</c> has drawn. They are handled together: verified before
    /// the database COMMIT, and confirmed or given back to their sequence after the transaction.
    /// </summary>
    public sealed class DrawnNumbers : IReadOnlyList<DrawnNumbers.Entry>
    {
        private readonly List<Entry> entries;
        /// <summary>The last number of each INSERT. The other numbers of that statement share its outcome.</summary>
        private readonly List<DrawnNumber> blocks;

        internal DrawnNumbers(IEnumerable<DrawnNumber> numbers, List<DrawnNumber> blocks)
        {
            entries = numbers.Select(number => new Entry(number)).ToList();
            this.blocks = blocks;
        }

        /// <summary>The count of drawn numbers.</summary>
        public int Count => entries.Count;

        /// <summary>The number at this position. Numbers that are issued again come first.</summary>
        public Entry this[int index] => entries[index];

        /// <summary>Enumerates the numbers.</summary>
        public IEnumerator<Entry> GetEnumerator() => entries.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        /// <summary>
        /// Checks that the transaction is still open, as <see cref="DrawnNumber.VerifyAsync"/> does. Call it just before the
        /// COMMIT.
        /// </summary>
        public async Task VerifyAsync()
        {
            TrancaException failure = null;
            foreach (var block in blocks)
            {
                try
                {
                    await block.VerifyAsync().ConfigureAwait(false);
                }
                catch (TrancaException error)
                {
                    // Verify the other blocks before throwing, because they must go into doubt too.
                    failure = failure ?? error;
                }
            }
            if (failure != null) throw failure;
        }

        /// <summary>
        /// Confirms or returns all numbers. <paramref name="committed"/> says whether the COMMIT has succeeded; with null, the
        /// table decides.
        /// </summary>
        public async Task<Settlement> SettleAsync(bool? committed = null)
        {
            var each = blocks.Select(block => committed == null ? block.SettleAsync() : block.SettleAsync(committed.Value));
            var results = (await Task.WhenAll(each).ConfigureAwait(false)).Distinct().ToList();
            if (results.Count == 0) return committed == true ? Settlement.Confirmed : Settlement.Returned;
            return results.Count == 1 ? results[0] : Settlement.Pending;
        }

        /// <summary>Settles the numbers as <see cref="SettleAsync"/> does, in the background.</summary>
        public void SettleLater(bool? committed = null)
        {
            foreach (var block in blocks)
            {
                if (committed == null) block.SettleLater();
                else block.SettleLater(committed.Value);
            }
        }

        /// <summary>One of the numbers.</summary>
        public sealed class Entry
        {
            private readonly DrawnNumber number;

            internal Entry(DrawnNumber number)
            {
                this.number = number;
            }

            /// <summary>The number with its prefix, as it is printed on the document.</summary>
            public string Text => number.Text;

            /// <summary>The number without its prefix.</summary>
            public string Value => number.Value;

            /// <summary>The year, month or day of the number's counter. Empty if the sequence never restarts.</summary>
            public string Period => number.Period;

            /// <summary>True if the number was issued before and returned, so larger numbers may already be on documents.</summary>
            public bool IsReissued => number.IsReissued;
        }
    }
}
