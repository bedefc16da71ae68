using System.IO;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>Converts JSON without <c>JsonConvert.DefaultSettings</c>, which the application may have changed.</summary>
    internal static class Json
    {
        internal static JObject From(object fields)
        {
            return JObject.FromObject(fields, new JsonSerializer());
        }

        /// <summary>Parses a JSON object. A text that looks like a date stays a text.</summary>
        internal static JObject Parse(string text)
        {
            using (var reader = new JsonTextReader(new StringReader(text)) { DateParseHandling = DateParseHandling.None })
            {
                return JObject.Load(reader);
            }
        }
    }
}
