using System;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

#if NET
// The constructors of X509Certificate2 are all that .NET 8 and .NET Framework have.
#pragma warning disable SYSLIB0057
#endif

namespace Tranca
{
    /// <summary>Reads the certificate files that <see cref="ClientOptions"/> names, and notices when they change.</summary>
    internal sealed class TlsFiles
    {
        private const string ServerUsage = "1.3.6.1.5.5.7.3.1";
        /// <summary>
        /// The chain flags that are no fault. Windows may report the second one, because the authority has no constraint for
        /// the URI in a member's certificate.
        /// </summary>
        private const X509ChainStatusFlags NoFault = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.HasNotDefinedNameConstraint;
        private static readonly Regex Pem = new Regex("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

        private readonly string authority;
        private readonly string certificate;
        private readonly string key;

        internal TlsFiles(ClientOptions options)
        {
            authority = Full(options.CaFile);
            certificate = Full(options.CertFile);
            key = Full(options.KeyFile);
            if (options.Handler != null && (authority ?? certificate) != null)
            {
                throw new ArgumentException("Handler: it has its own certificates, expected no CaFile and no CertFile");
            }
            if (key != null && certificate == null) throw new ArgumentException("CertFile: null, expected the file for KeyFile");
#if !NET
            if (key != null) throw new ArgumentException("KeyFile: it needs .NET 8, expected a PKCS #12 file as CertFile");
            if (certificate != null && MonoTrust.IsMono)
            {
                throw new ArgumentException("CertFile: Mono cannot read the cluster's keys, expected a Token");
            }
#endif
        }

        /// <summary>A text that changes whenever one of the files is modified.</summary>
        internal string Stamp =>
            string.Join(" ", new[] { authority, certificate, key }.Where(file => file != null)
                .Select(file => File.GetLastWriteTimeUtc(file).Ticks));

        /// <exception cref="IOException">A file cannot be read, or the key is not that of the certificate.</exception>
        internal HttpClientHandler NewHandler(Uri gateway)
        {
            // Raise the limit of two connections that .NET Framework has. Two waiting requests would otherwise block all
            // others.
            var handler = new HttpClientHandler { MaxConnectionsPerServer = int.MaxValue };
            if (certificate != null) handler.ClientCertificates.Add(Read(certificate, ReadOwn));
            if (authority == null) return handler;
            var roots = Read(authority, ReadRoots);
#if !NET
            if (MonoTrust.IsMono)
            {
                var mono = Read(authority, () => new MonoTrust(roots));
                handler.ServerCertificateCustomValidationCallback = (request, shown, chain, errors) => mono.MustTrust(gateway, shown, chain);
                return handler;
            }
#endif
            handler.ServerCertificateCustomValidationCallback = (request, shown, chain, errors) => MustTrust(roots, shown, chain, errors);
            return handler;
        }

        private static string Full(string file)
        {
            return file == null ? null : Path.GetFullPath(file);
        }

        private static T Read<T>(string file, Func<T> read)
        {
            try
            {
                return read();
            }
            catch (Exception error) when (
                error is CryptographicException || error is FormatException || error is ArgumentException
                    || error is UnauthorizedAccessException)
            {
                throw new IOException(file + " cannot be used: " + error.Message);
            }
        }

        private X509Certificate2 ReadOwn()
        {
#if NET
            if (key != null)
            {
                // Convert the pair to PKCS #12, because Windows refuses a key that exists only in memory.
                using (var pair = X509Certificate2.CreateFromPemFile(certificate, key))
                {
                    return new X509Certificate2(pair.Export(X509ContentType.Pkcs12));
                }
            }
#endif
            var own = new X509Certificate2(File.ReadAllBytes(certificate), "");
            return own.HasPrivateKey ? own : throw new FormatException("it has no key, expected KeyFile or PKCS #12");
        }

        private X509Certificate2[] ReadRoots()
        {
            var roots = Pem.Matches(File.ReadAllText(authority)).Cast<Match>()
                .Select(found => new X509Certificate2(Convert.FromBase64String(found.Groups[1].Value)))
                .ToArray();
            return roots.Length > 0 ? roots : throw new FormatException("it has no certificate, expected PEM");
        }

        /// <summary>
        /// Throws unless the gateway's certificate comes from one of these authorities. The machine's own authorities do not
        /// count.
        /// </summary>
        private static bool MustTrust(X509Certificate2[] roots, X509Certificate2 shown, X509Chain sent, SslPolicyErrors errors)
        {
            errors &= ~SslPolicyErrors.RemoteCertificateChainErrors;
            if (errors != SslPolicyErrors.None) throw new AuthenticationException("the gateway's certificate is refused: " + errors);
            using (var chain = new X509Chain())
            {
                chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
                chain.ChainPolicy.VerificationFlags =
                    X509VerificationFlags.AllowUnknownCertificateAuthority | X509VerificationFlags.IgnoreInvalidName;
                chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerUsage));
                chain.ChainPolicy.ExtraStore.AddRange(roots);
                if (sent != null) chain.ChainPolicy.ExtraStore.AddRange(sent.ChainPolicy.ExtraStore);
                var isBuilt = chain.Build(shown);
                var faults = chain.ChainStatus.Select(one => one.Status).Where(one => (one & ~NoFault) != 0).ToArray();
                var top = chain.ChainElements.Cast<X509ChainElement>().LastOrDefault()?.Certificate;
                var isOurs = top != null && roots.Any(root => root.RawData.SequenceEqual(top.RawData));
                if (isBuilt && isOurs && faults.Length == 0) return true;
                var why = isOurs ? string.Join(", ", faults) : "it is not from the authority of CaFile";
                throw new AuthenticationException("the gateway's certificate is refused: " + why);
            }
        }
    }
}
