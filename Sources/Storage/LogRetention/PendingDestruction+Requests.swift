import LogCatalog
import LogModel

extension PendingDestruction {
    /// Returns the delete and redaction requests that are not processed, the oldest first. A request
    /// stands for its copies that apply to series and alert history.
    public static func requests(
        _ records: [DeleteRecord], in segments: SegmentIndex, cancelPeriod: Int64
    ) -> [PendingDestruction] {
        let copies = records.filter {
            $0.state == .received && RetentionPolicy.isInternal($0.tenant)
        }
        let pending = records.filter { record in
            if RetentionPolicy.isInternal(record.tenant) { return false }
            if record.state == .received { return true }
            return copies.contains {
                $0.created == record.created && $0.tenant.hasSuffix(record.tenant)
            }
        }
        return pending.sorted { ($0.created, $0.id) < ($1.created, $1.id) }.map { record in
            var item = PendingDestruction(
                record.kind == .redaction ? .redaction : .delete, tenant: record.tenant,
                id: record.id,
                takesEffect: record.created.saturatingAdd(cancelPeriod))
            item.limit(
                to: TimeRange(start: record.start, end: record.end.saturatingAdd(1)), in: segments)
            return item
        }
    }
}
