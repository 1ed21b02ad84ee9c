import LogModel

/// Texts with units: sizes (`5KB`, `1.2 MiB`) and durations (`1h2m3.5s`).
enum GoUnits {
    /// Whole bytes; K is 1000, Ki 1024, in any case.
    static func byteSize(_ text: [UInt8]) throws(TemplateFunction.Failure) -> Double {
        do throws(ByteSizeText.Fault) { return Double(try ByteSizeText.parse(String(decoding: text, as: UTF8.self))) } catch {
            throw TemplateFunction.Failure(error.description)
        }
    }

    /// Go's time.ParseDuration, in seconds.
    static func seconds(_ text: [UInt8]) throws(TemplateFunction.Failure) -> Double {
        do throws(DurationText.Fault) {
            return GoDuration.count(try DurationText.parseGo(bytes: text), of: Timestamp.nanosecondsPerSecond)
        } catch {
            throw TemplateFunction.Failure(error.description)
        }
    }
}
