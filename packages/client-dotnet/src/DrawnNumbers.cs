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
        /// <summary>One number of each statement. The others are its companions.</summary>
        private readonly List<DrawnNumber> blocks;

        internal DrawnNumbers(IEnumerable<DrawnNumber> numbers, List<DrawnNumber> blocks)
        {
            entries = numbers.Select(number => new Entry(number)).ToList();
            this.blocks = blocks;
        }

        /// <summary>How many numbers there are.</summary>
        public int Count => entries.Count;

        /// <summary>Numbers that were returned come first.</summary>
        public Entry this[int index] => entries[index];

        /// <summary>Goes through the numbers.</summary>
        public IEnumerator<Entry> GetEnumerator() => entries.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        /// <summary>As <see cref="DrawnNumber.VerifyAsync"/>.</summary>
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
                    // The others must stay in doubt too.
                    failure = failure ?? error;
                }
            }
            if (failure != null) throw failure;
        }

        /// <summary>As <see cref="DrawnNumber.SettleAsync(bool)"/>. Null: the table decides.</summary>
        public async Task<Settlement> SettleAsync(bool? committed = null)
        {
            var each = blocks.Select(block => committed == null ? block.SettleAsync() : block.SettleAsync(committed.Value));
            var results = (await Task.WhenAll(each).ConfigureAwait(false)).Distinct().ToList();
            if (results.Count == 0) return committed == true ? Settlement.Confirmed : Settlement.Returned;
            return results.Count == 1 ? results[0] : Settlement.Pending;
        }

        /// <summary>As <see cref="SettleAsync"/>, without the wait.</summary>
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

            /// <summary>What is printed: the prefix and the number.</summary>
            public string Text => number.Text;

            /// <summary>The number without its prefix.</summary>
            public string Value => number.Value;

            /// <summary>The year, month or day of its counter; empty if the numbers never begin again.</summary>
            public string Period => number.Period;

            /// <summary>The number was issued before and was returned, so larger numbers may be on documents already.</summary>
            public bool IsReissued => number.IsReissued;
        }
    }
}
