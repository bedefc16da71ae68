using System;
using System.Diagnostics;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// A child process that runs <c>tranca dev --temporary</c>. The process ends when its standard input is closed, so this
    /// object must not be garbage-collected while the process is needed.
    /// </summary>
    internal sealed class TemporaryMember
    {
        private const string Command = "tranca dev --temporary";

        private readonly Process process;
        private readonly bool takesSettings;

        internal string Gateway { get; }

        internal TemporaryMember()
        {
            // On Windows, the command `tranca` is a batch script, so it must be started through the shell.
            var start = Environment.OSVersion.Platform == PlatformID.Win32NT
                ? new ProcessStartInfo("cmd", "/c " + Command)
                : new ProcessStartInfo("sh", "-c \"" + Command + "\"");
            start.UseShellExecute = false;
            start.RedirectStandardInput = start.RedirectStandardOutput = true;
            process = Process.Start(start);
            var started = ReadLine("did not start: expected the command tranca on the PATH. If it is there, it has printed the reason");
            Gateway = (string)started["http"];
            takesSettings = started["settings"] != null;
        }

        /// <summary>
        /// Sends settings to the <c>tranca dev</c> child process, and waits until it has applied them. The settings are
        /// the licensed products with their units, or the date that the test cluster takes as today. The child process
        /// checks the values, and has its own time limit for applying them.
        /// </summary>
        internal void Apply(JObject settings)
        {
            if (!takesSettings) throw new TrancaException("levelTooLow", "The command tranca on the PATH is too old for products and a date.");
            lock (process)
            {
                process.StandardInput.WriteLine(settings.ToString(Formatting.None));
                var error = (string)ReadLine("has ended")["error"];
                if (error != null) throw new TrancaException("invalid", error);
            }
        }

        /// <summary>Ends the <c>tranca dev</c> child process, and waits until that process has removed its data.</summary>
        internal void Stop()
        {
            lock (process)
            {
                process.StandardInput.Close();
                process.StandardOutput.ReadToEnd();
            }
        }

        private JObject ReadLine(string failure)
        {
            return Json.Parse(process.StandardOutput.ReadLine() ?? throw new TrancaException("unreachable", Command + " " + failure));
        }
    }
}
