// Made from packages/client/src/database/tuning.ts and the limits of the protocol, which explain each value:
// do not edit.
namespace Tranca
{
    internal static class Tuning
    {
        internal const int BlockMin = 10;
        internal const int CommittedCountersMax = 10000;
        internal const int DrawTtlMs = 10000;
        internal const int DrawTtlEachMs = 10;
        internal const int SkipsMax = 10000;
        internal const int BatchMs = 200;
        internal const int StallMs = 1000;
        internal const int SettleWaitMs = 5000;
        internal const int LeaseMs = 100;
        internal const int QueueMax = 10000;
        internal const int GatherMs = 100;
        internal const int DrawWaitMs = 500;
        internal const int SuspiciousMax = 3;
        internal const int KeysMax = 200;
        internal const int KeyValuesMax = 10;
        internal const int MessageMax = 2000;
        internal const int RecentMax = 100;
        internal const int RoundMs = 2000;
        internal const int BlockedMax = 50;
        internal const int FirstPruneMs = 3600000;
        internal const int PruneMs = 86400000;
        internal const long RowRetentionMs = 7776000000;
        internal const int FailureReportMs = 10000;
        internal const int FailureTextBytesMax = 200;
        internal const int CommittedMax = 250;
        internal const int NumbersPerRequestMax = 500;
        internal const int PageMax = 1000;
        internal const int SequenceCountMax = 10000;
        internal const int WithinMax = 64;
    }
}
