#if !NET
using System;
using System.Linq;
using System.Net;
using System.Reflection;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Tranca
{
    /// <summary>
    /// Verifies a gateway's certificate on Mono, whose <see cref="X509Chain"/> cannot read elliptic-curve keys. It calls Mono's
    /// TLS library by reflection, because other runtimes lack that assembly.
    /// </summary>
    internal sealed class MonoTrust
    {
        internal static readonly bool IsMono = Type.GetType("Mono.Runtime") != null;

        private const string Library = "Mono.Security, Version=4.0.0.0, Culture=neutral, PublicKeyToken=0738eb9f132ed756";
        private const string AlternativeNames = "2.5.29.17";
        private const byte AddressTag = 0x87;
        private static readonly byte[] Constraints = { 0x06, 0x03, 0x55, 0x1d, 0x1e };

        private readonly object validator;

        internal MonoTrust(X509Certificate2[] roots)
        {
            var settingsType = TypeOf("MonoTlsSettings");
            var settings = Activator.CreateInstance(settingsType);
            var anchors = new X509CertificateCollection(roots.Select(WithoutConstraints).ToArray());
            settingsType.GetProperty("TrustAnchors").SetValue(settings, anchors);
            // Limit the search paths. Otherwise Mono also trusts the certificate stores of the user and the machine.
            var places = settingsType.GetProperty("CertificateSearchPaths", BindingFlags.Instance | BindingFlags.NonPublic);
            if (places == null) throw new ArgumentException("this Mono cannot limit the authorities, expected version 6");
            places.SetValue(settings, new[] { "@trusted" });
            var make = TypeOf("CertificateValidationHelper").GetMethod("GetValidator", new[] { settingsType });
            validator = make.Invoke(null, new[] { settings });
        }

        /// <summary>Checks the authority, the dates, the usage and the host.</summary>
        internal bool MustTrust(Uri gateway, X509Certificate2 shown, X509Chain sent)
        {
            var chain = new X509CertificateCollection { shown };
            if (sent != null) chain.AddRange(sent.ChainPolicy.ExtraStore);
            // Check an IP address here, because Mono compares only host names.
            var isAddress = IPAddress.TryParse(gateway.IdnHost, out var address);
            if (isAddress && !Names(shown, address)) throw Refused("RemoteCertificateNameMismatch");
            var validate = TypeOf("ICertificateValidator").GetMethod("ValidateCertificate");
            var result = validate.Invoke(validator, new object[] { isAddress ? null : gateway.IdnHost, false, chain });
            if (true.Equals(result?.GetType().GetProperty("Trusted").GetValue(result))) return true;
            throw Refused("it is not from the authority of CaFile, not for " + gateway.IdnHost + ", or not valid now");
        }

        private static Type TypeOf(string name)
        {
            return Type.GetType("Mono.Security.Interface." + name + ", " + Library, true);
        }

        private static Exception Refused(string why)
        {
            return new AuthenticationException("the gateway's certificate is refused: " + why);
        }

        /// <summary>
        /// Returns a copy of the authority in which an unknown, non-critical extension replaces the name constraints. If an
        /// authority constrains addresses, Mono refuses every certificate with an IP address. The authority counts for only one
        /// cluster anyway.
        /// </summary>
        private static X509Certificate WithoutConstraints(X509Certificate2 root)
        {
            var bytes = root.RawData.ToArray();
            for (var at = 0; at + Constraints.Length + 3 <= bytes.Length; at++)
            {
                if (!bytes.Skip(at).Take(Constraints.Length).SequenceEqual(Constraints)) continue;
                var end = at + Constraints.Length;
                bytes[end - 1] = 0x7f;
                var hasCritical = bytes[end] == 0x01;
                if (hasCritical) bytes[end + 2] = 0;
            }
            return new X509Certificate2(bytes);
        }

        /// <summary>
        /// Returns true if the certificate's alternative names have this IP address. Each name in DER has a tag, a length and
        /// its bytes.
        /// </summary>
        private static bool Names(X509Certificate2 shown, IPAddress address)
        {
            var bytes = shown.Extensions[AlternativeNames]?.RawData;
            if (bytes == null) return false;
            var at = 1;
            ReadLength(bytes, ref at);
            while (at < bytes.Length)
            {
                var tag = bytes[at++];
                var length = ReadLength(bytes, ref at);
                if (tag == AddressTag && bytes.Skip(at).Take(length).SequenceEqual(address.GetAddressBytes())) return true;
                at += length;
            }
            return false;
        }

        private static int ReadLength(byte[] bytes, ref int at)
        {
            int first = bytes[at++];
            if (first < 0x80) return first;
            var length = 0;
            for (var left = first & 0x7f; left > 0; left--) length = checked((ushort)(length * 256 + bytes[at++]));
            return length;
        }
    }
}
#endif
